package wire

import (
	"encoding"
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"reflect"
	"strconv"
)

// marshalOptions encode a value as encoding/json does, with the exceptions that [AppendMessage] lists. They keep the
// spelling of raw JSON except for white space, and do not escape HTML.
var marshalOptions = json.JoinOptions(
	json.Deterministic(true),
	jsontext.AllowDuplicateNames(true),
	jsontext.AllowInvalidUTF8(true),
	jsontext.PreserveRawStrings(true),
	jsonv1.FormatDurationAsNano(true),
	jsonv1.OmitEmptyWithLegacySemantics(true),
	jsonv1.ReportErrorsWithLegacySemantics(true),
	jsonv1.StringifyWithLegacySemantics(true),
	json.WithMarshalers(json.JoinMarshalers(
		json.MarshalToFunc(writeRaw),
		json.MarshalToFunc(writeNumber),
		json.MarshalToFunc(writeKey),
	)),
)

// Marshal encodes a struct or a map as compact JSON, by the rules of [AppendMessage], but accepts reserved fields. The
// result is the same for every form.
func (AnyForm) Marshal(fields any) (Raw, error) {
	encoded, err := json.Marshal(fields, marshalOptions)
	if err != nil {
		return nil, fmt.Errorf("fields of type %T: %w", fields, err)
	}
	return encoded, nil
}

// writeRaw does what the library would do, but saves the commonest Marshaler the detour through [writeKey].
func writeRaw(e *jsontext.Encoder, raw *Raw) error {
	if *raw == nil {
		return e.WriteToken(jsontext.Null)
	}
	return e.WriteValue(jsontext.Value(*raw))
}

// writeNumber encodes a json.Number. Like encoding/json, and unlike the library, it keeps any text as the key of a map.
func writeNumber(e *jsontext.Encoder, n jsonv1.Number) error {
	if isAtKey(e) {
		return e.WriteToken(jsontext.String(string(n)))
	}
	return n.MarshalJSONTo(e)
}

// writeKey encodes the key of a map without its MarshalJSON method, as encoding/json does. The library's option for
// that would also skip a method with a pointer receiver whenever a body is passed by value, and so lose a big.Int.
func writeKey(e *jsontext.Encoder, pointer jsonv1.Marshaler) error {
	if !isAtKey(e) {
		return errors.ErrUnsupported // The library calls the method.
	}

	key := reflect.ValueOf(pointer).Elem()
	var text string
	switch marshaler, hasText := pointer.(encoding.TextMarshaler); {
	case hasText:
		encoded, err := marshaler.MarshalText()
		if err != nil {
			return err
		}
		text = string(encoded)
	case key.Kind() == reflect.String:
		text = key.String()
	case key.CanInt():
		text = strconv.FormatInt(key.Int(), 10)
	case key.CanUint():
		text = strconv.FormatUint(key.Uint(), 10)
	default:
		return errors.New("the key of a map must be a string or an integer, or have a MarshalText method")
	}
	return e.WriteToken(jsontext.String(text))
}
