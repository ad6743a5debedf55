package porcupine

import (
	"hash/maphash"
	"math"
	"reflect"
)

// digest has two hashes of a value's contents. The loose one ignores the order within slices, which often stand for sets.
type digest struct {
	exact, loose uint64
	// isOpaque says that the hashes miss a part, such as what a pointer or a map leads to. That is never read: it may be large,
	// and shared with other goroutines.
	isOpaque bool
	// items counts the elements of slices and arrays.
	items int
}

// maxIndirections limits how many slices deep a digest looks, since values may contain themselves.
const maxIndirections = 6

var seed = maphash.MakeSeed()

func mix(hash, word uint64) uint64 {
	hash = (hash ^ word ^ 0x9e3779b97f4a7c15) * 0xbf58476d1ce4e5b9
	hash = (hash ^ hash>>29) * 0x94d049bb133111eb
	return hash ^ hash>>32
}

func digestOf(value any) digest {
	if text, isText := value.(string); isText {
		hash := maphash.String(seed, text)
		return digest{exact: hash, loose: hash}
	}
	return walk(reflect.ValueOf(value), 0)
}

func walk(value reflect.Value, depth int) (all digest) {
	var word uint64
	switch kind := value.Kind(); {
	case kind == reflect.Invalid:
	case depth > maxIndirections:
		return digest{isOpaque: true}
	case kind == reflect.String:
		word = maphash.String(seed, value.String())
	case value.CanInt():
		word = uint64(value.Int())
	case value.CanUint():
		word = value.Uint()
	case value.CanFloat():
		word = math.Float64bits(value.Float())
	case kind == reflect.Bool && value.Bool():
		word = 1
	case kind == reflect.Interface:
		return walk(value.Elem(), depth)
	case isReference(kind):
		return digest{exact: mix(2, uint64(value.Pointer())), isOpaque: !value.IsNil()}
	case kind == reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			field := walk(value.Field(i), depth)
			all = digest{mix(all.exact, field.exact), mix(all.loose, field.loose), all.isOpaque || field.isOpaque, all.items + field.items}
		}
		return all
	case kind == reflect.Slice || kind == reflect.Array:
		for i := 0; i < value.Len(); i++ {
			item := walk(value.Index(i), depth+1)
			all = digest{mix(all.exact, item.exact), all.loose + mix(1, item.loose), all.isOpaque || item.isOpaque, all.items + item.items + 1}
		}
		return all
	}
	return digest{exact: mix(3, word), loose: mix(3, word)}
}

func isReference(kind reflect.Kind) bool {
	return kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Func || kind == reflect.Chan || kind == reflect.UnsafePointer
}

// isMutable reports whether a value of this type can change after it was stored in an interface.
func isMutable(t reflect.Type) bool {
	if t == nil {
		return false
	}
	switch t.Kind() {
	case reflect.Struct:
		for i := 0; i < t.NumField(); i++ {
			if isMutable(t.Field(i).Type) {
				return true
			}
		}
	case reflect.Array:
		return isMutable(t.Elem())
	case reflect.Slice, reflect.Interface:
		return true
	}
	return isReference(t.Kind())
}
