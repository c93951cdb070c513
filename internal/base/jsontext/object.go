package jsontext

import "strconv"

// Object is the text of an object that is being written. The methods append fields, with a comma before each but the
// first.
type Object []byte

// Name appends the name of a field, which must need no escapes, and its colon.
func (o Object) Name(name string) Object {
	if n := len(o); n > 0 && o[n-1] != '{' && o[n-1] != ',' {
		o = append(o, ',')
	}
	return append(append(append(o, '"'), name...), `":`...)
}

// Int appends a field with an integer, unless it is 0.
func (o Object) Int(name string, value int64) Object {
	if value == 0 {
		return o
	}
	return strconv.AppendInt(o.Name(name), value, 10)
}

// Text appends a field with a string, unless it is empty.
func (o Object) Text(name, value string) Object {
	if value == "" {
		return o
	}
	return AppendString(o.Name(name), value)
}

// Ints appends a field with a list of integers, unless it is empty.
func (o Object) Ints(name string, values []int64) Object {
	return o.List(name, len(values), func(dst []byte, i int) []byte { return strconv.AppendInt(dst, values[i], 10) })
}

// List appends a field with a list of n elements, unless n is 0. The function appends the element with an index.
func (o Object) List(name string, n int, element func(dst []byte, i int) []byte) Object {
	if n == 0 {
		return o
	}
	o = append(o.Name(name), '[')
	for i := range n {
		if i > 0 {
			o = append(o, ',')
		}
		o = element(o, i)
	}
	return append(o, ']')
}
