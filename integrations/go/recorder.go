// Package causet records the history of a test's clients as JSON lines, and has the command causet check it.
//
// A call is recorded before its request is sent, and its return after the response has arrived. Times come from the
// monotonic clock, are taken under one lock, and increase strictly, so a coarse clock hides no order. An error, a panic
// or a call that never ends means that the outcome is unknown: the operation may take effect at any later time. Its
// client stays one session, whose completed operations keep their order, until [Client.NewSession].
package causet

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"
)

// Status is the outcome of an operation.
type Status int

const (
	// OK means that the operation happened.
	OK Status = iota
	// Failed means that the operation certainly did not happen and never will. A timeout is no failure.
	Failed
	// Unknown means that the operation may have happened, or may still happen.
	Unknown
)

var statusWords = map[Status]string{OK: "ok", Failed: "fail", Unknown: "info"}

// ErrNotApplied marks an error as certain. If the function of [Client.Do] returns it, or an error that wraps it, the
// operation has failed. After any other error its outcome is unknown.
var ErrNotApplied = errors.New("the operation was not applied")

// line is a complete operation of the format jsonl.
type line struct {
	Process  string `json:"process"`
	Function string `json:"f"`
	Key      any    `json:"key"`
	Input    any    `json:"input"`
	Output   any    `json:"output,omitempty"`
	Call     int64  `json:"call"`
	Return   *int64 `json:"return,omitempty"`
	Status   string `json:"status"`
	Promise  string `json:"promise,omitempty"`
	Server   string `json:"server,omitempty"`
	Error    string `json:"error,omitempty"`
	// Only the first line states the unit of all times, and that a recorder wrote the file, so that a struct or a map
	// is read as a value.
	TimeUnit string `json:"time_unit,omitempty"`
	Recorder string `json:"recorder,omitempty"`
}

// faultLine is a fault in the format jsonl. It has no return while it is active.
type faultLine struct {
	Process string `json:"process"`
	Name    string `json:"f"`
	Call    int64  `json:"call"`
	Return  *int64 `json:"return,omitempty"`
}

// Recorder is the history of a test. Any goroutine may use it.
type Recorder struct {
	elapsed func() time.Duration

	mutex     sync.Mutex
	clients   map[string]*Client
	lines     []line
	faults    []faultLine
	lastNanos int64
	savedAs   string
	// The first misuse or unrecordable value. A history with one is never written.
	err error
}

// NewRecorder returns a recorder without operations.
func NewRecorder() *Recorder {
	start := time.Now()
	return &Recorder{elapsed: func() time.Duration { return time.Since(start) }, clients: map[string]*Client{}}
}

// Client returns the client with this name: a session that makes one call at a time. Give each goroutine its own.
func (r *Recorder) Client(name string) *Client {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	// Readers take the lines of the nemesis for faults, as in Jepsen.
	if strings.Contains(name, "#") || name == "nemesis" || name == ":nemesis" {
		r.refuse(fmt.Errorf("the name %q is reserved: a client is not called nemesis, and has no # in its name", name))
	}
	r.refuse(checkText(name))
	if r.clients[name] == nil {
		r.clients[name] = &Client{recorder: r, name: name, incarnation: 1}
	}
	return r.clients[name]
}

// Fault records that a fault, such as "kill the primary", is active until end is called. Inject and repair it in
// between. Faults may overlap. Only the first call of end counts, so it can also be deferred.
func (r *Recorder) Fault(name string) (end func()) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.refuse(checkText(name))
	index := len(r.faults)
	r.faults = append(r.faults, faultLine{Process: "nemesis", Name: name, Call: r.tick()})

	return func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if r.faults[index].Return == nil {
			now := r.tick()
			r.faults[index].Return = &now
		}
	}
}

// Write writes the history so far in the format jsonl. Calls that are still open have an unknown outcome in it. It
// writes nothing if a client was misused or a value could not be recorded.
func (r *Recorder) Write(to io.Writer) error {
	r.mutex.Lock()
	lines, faults, err := append([]line(nil), r.lines...), append([]faultLine(nil), r.faults...), r.err
	r.mutex.Unlock()
	if err != nil {
		return fmt.Errorf("the recording is incomplete: %w", err)
	}

	buffered := bufio.NewWriter(to)
	encoder := json.NewEncoder(buffered)
	encoder.SetEscapeHTML(false)
	for _, entry := range inFileOrder(lines, faults) {
		if err := encoder.Encode(entry); err != nil {
			return err
		}
	}
	return buffered.Flush()
}

// inFileOrder merges operations and faults by their calls, and marks the first line. Readers recognize the format by
// that line, so it is an operation even if a fault began earlier.
func inFileOrder(lines []line, faults []faultLine) []any {
	if len(lines) == 0 {
		return nil
	}
	lines[0].TimeUnit, lines[0].Recorder = "ns", "causet"

	entries := []any{&lines[0]}
	for i := 1; i < len(lines); i++ {
		for len(faults) > 0 && faults[0].Call < lines[i].Call {
			entries, faults = append(entries, faults[0]), faults[1:]
		}
		entries = append(entries, &lines[i])
	}
	for _, fault := range faults {
		entries = append(entries, fault)
	}
	return entries
}

// WriteFile is Write to a new file, which it removes after an error.
func (r *Recorder) WriteFile(path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	err = r.Write(file)
	if closeErr := file.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		os.Remove(path)
	}
	return err
}

// tick returns the time of a new event. The caller holds the mutex.
func (r *Recorder) tick() int64 {
	r.lastNanos++
	if now := r.elapsed().Nanoseconds(); now > r.lastNanos {
		r.lastNanos = now
	}
	return r.lastNanos
}

// refuse keeps the first error that is not nil. The caller holds the mutex.
func (r *Recorder) refuse(err error) {
	if r.err == nil {
		r.err = err
	}
}

// Client is a session that makes one call at a time; see [Recorder.Client].
type Client struct {
	recorder    *Recorder
	name        string
	incarnation int
	open        *Call
}

// Do records one operation: it runs request, and returns what that returns. nil stands for no key, input or output.
//
// After an error other than [ErrNotApplied], a panic or runtime.Goexit (as in t.Fatal), the outcome is unknown.
func (c *Client) Do(function string, key, input any, request func() (output any, err error)) (any, error) {
	return c.Invoke(function, key, input).Do(request)
}

// NewSession continues as a new process, such as "ann#2", after the client reconnected or its session expired. The new
// session holds none of the old one's locks, and need not see what that one wrote or read. No call may be open.
func (c *Client) NewSession() {
	r := c.recorder
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if c.open != nil {
		r.refuse(fmt.Errorf("client %s begins a new session while a call is open; end that first", c.name))
	}
	c.incarnation++
}

// Invoke records a call; send the request afterwards. If the call is never ended, its outcome is unknown.
func (c *Client) Invoke(function string, key, input any) *Call {
	entry, err := newLine(function, key, input)
	r := c.recorder
	r.mutex.Lock()
	defer r.mutex.Unlock()
	r.refuse(err)
	if c.open != nil {
		c.open.state = overtaken
	}
	entry.Process, entry.Call = processName(c.name, c.incarnation), r.tick()
	c.open = &Call{client: c, index: len(r.lines)}
	r.lines = append(r.lines, entry)
	return c.open
}

// newLine returns an operation with an unknown outcome, and with copies of its values.
func newLine(function string, key, input any) (entry line, err error) {
	entry = line{Function: function, Status: statusWords[Unknown]}
	if entry.Key, err = snapshot(key); err != nil {
		return entry, fmt.Errorf("can't record the key of %s: %w", function, err)
	}
	if entry.Input, err = snapshot(input); err != nil {
		return entry, fmt.Errorf("can't record the input of %s: %w", function, err)
	}
	return entry, nil
}

func processName(client string, incarnation int) string {
	if incarnation == 1 {
		return client
	}
	return fmt.Sprintf("%s#%d", client, incarnation)
}

type callState int

const (
	open callState = iota
	// It ended with OK or Fail.
	returned
	// It ended with Unknown.
	givenUp
	// Its client made another call while it was open.
	overtaken
)

// Call is an operation whose request may have been sent; see [Client.Invoke].
type Call struct {
	client *Client
	index  int
	state  callState
}

// Promise records the property that this operation must satisfy, such as "sequential", and returns the call.
func (c *Call) Promise(property string) *Call {
	return c.annotate(func(entry *line) { entry.Promise = property })
}

// ServedBy records the server that answered, and returns the call.
func (c *Call) ServedBy(server string) *Call {
	return c.annotate(func(entry *line) { entry.Server = server })
}

// WithError records why the operation failed or has an unknown outcome, and returns the call, which it does not end.
// An operation that succeeds has no error.
func (c *Call) WithError(err error) *Call {
	if err == nil {
		return c
	}
	text := err.Error()
	return c.annotate(func(entry *line) {
		if entry.Status != statusWords[OK] {
			entry.Error = text
		}
	})
}

func (c *Call) annotate(change func(*line)) *Call {
	r := c.client.recorder
	r.mutex.Lock()
	defer r.mutex.Unlock()
	change(&r.lines[c.index])
	return c
}

// Do runs request, ends the call as [Client.Do] does, and returns what request returns.
func (c *Call) Do(request func() (output any, err error)) (any, error) {
	defer c.Unknown()
	output, err := request()
	c.WithError(err)
	if err == nil {
		c.OK(output)
	} else if errors.Is(err, ErrNotApplied) {
		c.Fail()
	}
	return output, err
}

// OK records that the operation happened and returned this output.
func (c *Call) OK(output any) { c.end(OK, output) }

// Fail records that the operation certainly did not happen and never will, as when the server refused it.
func (c *Call) Fail() { c.end(Failed, nil) }

// Unknown records that the operation may have happened, or may still happen; a later OK or Fail is ignored. It does
// nothing after OK or Fail, so it can be deferred.
func (c *Call) Unknown() { c.end(Unknown, nil) }

func (c *Call) end(status Status, output any) {
	output, err := snapshot(output)
	r := c.client.recorder
	r.mutex.Lock()
	defer r.mutex.Unlock()
	entry := &r.lines[c.index]
	switch {
	case c.state == open && status == Unknown:
		c.state, c.client.open = givenUp, nil
	case c.state == givenUp || status == Unknown:
	case c.state == overtaken:
		r.refuse(fmt.Errorf("client %s made another call during %s; give each goroutine its own client",
			c.client.name, entry.Function))
	case c.state == returned:
		r.refuse(fmt.Errorf("a call of %s ended twice; each attempt is a call of its own", entry.Function))
	case err != nil:
		r.refuse(fmt.Errorf("can't record the output of %s: %w", entry.Function, err))
	default:
		now := r.tick()
		entry.Output, entry.Return, entry.Status = output, &now, statusWords[status]
		if status == OK {
			entry.Error = ""
		}
		c.state, c.client.open = returned, nil
	}
}
