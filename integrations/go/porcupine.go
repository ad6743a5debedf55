package causet

import (
	"fmt"
	"math"
	"reflect"
	"sort"
	"strconv"
	"time"
)

// Operation says what an operation of Porcupine did, in the terms of one of Causet's models.
type Operation struct {
	Function           string
	Key, Input, Output any
	// Status must be Unknown after a timeout, even if the time of the error was recorded as the return.
	Status Status
}

// FromPorcupine converts a []porcupine.Operation, or any slice of structs with the integer fields ClientId, Call and
// Return. describe translates the Input and Output of each.
//
// An operation that returns at math.MaxInt64 has an unknown outcome. As in Porcupine, operations that overlap or touch
// are concurrent even if they have one ClientId: the later one begins a new process, as it does after an unknown outcome.
// Operations that are recorded afterwards come after all of these.
func FromPorcupine[T any](operations []T, describe func(T) Operation) (*Recorder, error) {
	recorder := NewRecorder()
	for i, operation := range operations {
		entry, err := porcupineLine(reflect.ValueOf(operation), describe(operation))
		if err != nil {
			return nil, fmt.Errorf("operation %d: %w", i, err)
		}
		recorder.lines = append(recorder.lines, entry)
	}
	lines := recorder.lines
	sort.SliceStable(lines, func(a, b int) bool { return lines[a].Call < lines[b].Call })
	busyUntil := map[*Client]int64{}
	for i := range lines {
		entry := &lines[i]
		client := recorder.Client(entry.Process)
		if until, isKnown := busyUntil[client]; isKnown && entry.Call <= until {
			client.incarnation++
		}
		entry.Process = processName(client.name, client.incarnation)
		last := entry.Call
		if entry.Return == nil {
			delete(busyUntil, client)
			client.incarnation++
		} else {
			last = *entry.Return
			busyUntil[client] = last
		}
		if last > recorder.lastNanos {
			recorder.lastNanos = last
		}
	}
	sinceStart, offset := recorder.elapsed, time.Duration(recorder.lastNanos)
	recorder.elapsed = func() time.Duration { return offset + sinceStart() }
	return recorder, nil
}

// porcupineLine returns an operation whose process is its ClientId.
func porcupineLine(operation reflect.Value, described Operation) (line, error) {
	operation = reflect.Indirect(operation)
	var client, call, ret int64
	for _, field := range []struct {
		name   string
		target *int64
	}{{"ClientId", &client}, {"Call", &call}, {"Return", &ret}} {
		if operation.Kind() != reflect.Struct || !operation.FieldByName(field.name).CanInt() {
			return line{}, fmt.Errorf("it is no struct with a signed integer field %s", field.name)
		}
		*field.target = operation.FieldByName(field.name).Int()
	}
	entry, err := newLine(described.Function, described.Key, described.Input)
	entry.Process, entry.Call = strconv.FormatInt(client, 10), call
	switch {
	case err != nil:
		return entry, err
	case statusWords[described.Status] == "":
		return entry, fmt.Errorf("there is no status %d", described.Status)
	case described.Status == Unknown || (described.Status == OK && ret == math.MaxInt64):
		return entry, nil
	case ret < call:
		return entry, fmt.Errorf("it returns at %d, before its call at %d", ret, call)
	case described.Status == OK:
		if entry.Output, err = snapshot(described.Output); err != nil {
			return entry, fmt.Errorf("can't record the output of %s: %w", described.Function, err)
		}
	case ret == math.MaxInt64:
		ret = call // The end of a failed operation does not matter, and no call could follow this one.
	}
	entry.Return, entry.Status = &ret, statusWords[described.Status]
	return entry, nil
}
