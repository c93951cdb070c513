package jepsenstore

import (
	"bytes"
	"slices"
	"strings"
	"testing"
)

// firstError returns the error that ends the objects of a file.
func firstError(file []byte) (err error) {
	for f := newFressian(bytes.NewReader(file)); err == nil; {
		_, err = f.read()
	}
	return err
}

// cacheChain returns objects that are each a cached list of references to the previous one.
func cacheChain(objects, references int) []byte {
	file := []byte{codePutCached, 1}
	for i := range objects {
		const packed = 0x68 // an integer in two further bytes
		file = append(file, codePutCached, codeShortList+byte(references))
		file = append(file, bytes.Repeat([]byte{codeGetCached, packed, byte(i >> 8), byte(i)}, references)...)
	}
	return file
}

func TestFressianLimitsDepthAndSize(t *testing.T) {
	deep := func(codes ...byte) []byte { return append(bytes.Repeat(codes, fressianDepthMax+1), 1) }
	message := []byte{codeStructType, codeShortString + 3, 'm', 's', 'g', 4, 1, 1, 1}
	deepestJSON := append(bytes.Repeat([]byte{codeMap, codeShortList + 2, 1}, 10_000), 1)

	for name, c := range map[string]struct {
		file []byte
		want string
	}{
		"lists":           {deep(codeShortList + 1), "nested more than"},
		"sets":            {deep(codeSet), "nested more than"},
		"lengths":         {deep(codeList), "nested more than"},
		"resets":          {deep(codeResetCaches), "nested more than"},
		"a body":          {slices.Concat(message, deep(codeShortList+1)), "nested more than"},
		"references":      {cacheChain(fressianDepthMax, 1), "nested more than"},
		"doubling":        {cacheChain(60, 2), "more than 64 MiB"},
		"a cached reset":  {[]byte{codePutCached, codeResetCaches, 1}, "cache is reset"},
		"the deepest map": {deepestJSON, "EOF"},
		"a short chain":   {cacheChain(10, 2), "EOF"},
	} {
		err := firstError(c.file)
		if !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "unexpected") {
			t.Errorf("%s: got the error %v, want %q", name, err, c.want)
		}
	}
}
