package causet

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"
)

// maxDepth ends the copy of a value that contains itself.
const maxDepth = 100

// snapshot copies a value into one that encoding/json writes without loss. Given the value itself, that package would
// make different values equal: it skips unexported fields, and replaces bytes that are not UTF-8.
func snapshot(value any) (any, error) {
	return plain(reflect.ValueOf(value), 0)
}

func plain(value reflect.Value, depth int) (any, error) {
	if depth > maxDepth {
		return nil, errors.New("the value is nested too deeply, or contains itself")
	}
	switch value.Kind() {
	case reflect.Invalid:
		return nil, nil
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Map:
		if value.IsNil() {
			return nil, nil
		}
	}
	switch own := value.Interface().(type) {
	case big.Int:
		return json.Number(own.String()), nil
	case json.Marshaler, encoding.TextMarshaler, json.Number:
		if value.Kind() != reflect.Interface { // An interface may hold a nil pointer.
			text, err := json.Marshal(own)
			return json.RawMessage(text), err
		}
	}
	switch kind := value.Kind(); {
	case kind == reflect.Pointer || kind == reflect.Interface:
		return plain(value.Elem(), depth+1)
	case kind == reflect.Bool:
		return value.Bool(), nil
	case value.CanInt():
		return value.Int(), nil
	case value.CanUint():
		return value.Uint(), nil
	case value.CanFloat() && (math.IsNaN(value.Float()) || math.IsInf(value.Float(), 0)):
		return nil, fmt.Errorf("JSON has no %v", value.Float())
	case value.CanFloat() && math.Abs(value.Float()) >= 1<<53:
		// With all digits: with an exponent, it would differ from the equal integer, or be taken for a rounded one.
		return json.Number(strconv.FormatFloat(value.Float(), 'f', 0, 64)), nil
	case value.CanFloat():
		return json.Number(strconv.FormatFloat(value.Float(), 'g', -1, 64)), nil
	case kind == reflect.String:
		return value.String(), checkText(value.String())
	case kind == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		text := string(value.Bytes())
		return text, checkText(text)
	case kind == reflect.Slice || kind == reflect.Array:
		return plainList(value, depth)
	case kind == reflect.Map:
		return plainMap(value, depth)
	case kind == reflect.Struct:
		return plainStruct(value, depth)
	}
	return nil, fmt.Errorf("JSON has no %s", value.Type())
}

func checkText(text string) error {
	if utf8.ValidString(text) {
		return nil
	}
	return fmt.Errorf("%.40q is not UTF-8; record binary values with hex.EncodeToString", text)
}

func plainList(value reflect.Value, depth int) (any, error) {
	items := make([]any, value.Len())
	for i := range items {
		var err error
		if items[i], err = plain(value.Index(i), depth+1); err != nil {
			return nil, err
		}
	}
	return items, nil
}

type object map[string]any

func (o object) add(name string, value reflect.Value, depth int) (err error) {
	if _, isTaken := o[name]; isTaken {
		return fmt.Errorf("two keys or fields are named %q", name)
	}
	o[name], err = plain(value, depth+1)
	return err
}

func plainMap(value reflect.Value, depth int) (any, error) {
	fields := object{}
	for entries := value.MapRange(); entries.Next(); {
		key, err := plain(entries.Key(), depth+1)
		if err != nil {
			return nil, err
		}
		switch key.(type) {
		case string, int64, uint64:
			err = fields.add(fmt.Sprint(key), entries.Value(), depth)
		default:
			err = fmt.Errorf("a key of %s is neither text nor an integer", value.Type())
		}
		if err != nil {
			return nil, err
		}
	}
	return fields, nil
}

func plainStruct(value reflect.Value, depth int) (any, error) {
	fields := object{}
	for i := 0; i < value.NumField(); i++ {
		field := value.Type().Field(i)
		tag := field.Tag.Get("json")
		if tag == "-" {
			continue
		}
		if !field.IsExported() {
			return nil, fmt.Errorf("%s has the unexported field %s; record the fields that matter", value.Type(), field.Name)
		}
		name, _, _ := strings.Cut(tag, ",")
		if name == "" {
			name = field.Name
		}
		if err := fields.add(name, value.Field(i), depth); err != nil {
			return nil, err
		}
	}
	return fields, nil
}
