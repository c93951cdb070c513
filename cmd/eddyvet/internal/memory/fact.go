package memory

import (
	"bytes"
	"cmp"
	"compress/flate"
	"encoding/json"
	"fmt"
	"go/types"
)

// A fact is a [Summary] as compressed JSON. Facts need a deterministic encoding, and gob does not sort maps.
//
// Under go vet, a package reads the facts about the methods of all its dependencies once for each import, and writes
// them again. They can amount to tens of megabytes of JSON, so only those of its callees are decoded.
type fact struct{ Encoded []byte }

// AFact implements analysis.Fact.
func (*fact) AFact() {}

// exportSummary makes the summary of a function available to other packages.
func (p *pkg) exportSummary(function *types.Func, s *Summary) {
	if p.compressor == nil {
		p.compressor, _ = flate.NewWriter(nil, flate.BestSpeed) // It fails only for an invalid level.
	}

	var encoded bytes.Buffer
	p.compressor.Reset(&encoded)
	err := cmp.Or(json.NewEncoder(p.compressor).Encode(s), p.compressor.Close())
	if err != nil {
		panic(fmt.Sprintf("encode the summary of %s: %v", function, err))
	}
	p.pass.ExportObjectFact(function, &fact{encoded.Bytes()})
}

// importSummary reads the summary of another package's function into s, and reports whether there is one.
func (p *pkg) importSummary(function *types.Func, s *Summary) bool {
	var f fact
	if !p.pass.ImportObjectFact(function, &f) {
		return false
	}

	if err := json.NewDecoder(flate.NewReader(bytes.NewReader(f.Encoded))).Decode(s); err != nil {
		panic(fmt.Sprintf("decode the summary of %s: %v", function, err))
	}
	return true
}
