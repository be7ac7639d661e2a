package report

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"slices"
)

// jsonReport is the JSON document. Scripts rely on its fields and on those of Result and Check: add
// fields, but never rename them.
type jsonReport struct {
	OK      bool         `json:"ok"`
	Results []jsonResult `json:"results"`
}

type jsonResult struct {
	Result
	Hash   string      `json:"hash"` // 16 hexadecimal digits: JSON numbers hold 53 bits only
	Checks []jsonCheck `json:"checks"`
}

type jsonCheck struct {
	Check
	At float64 `json:"at"` // seconds since the start of the run
}

// JSON writes all results as one JSON document.
func JSON(w io.Writer, rs []Result) error {
	report := jsonReport{OK: allAsExpected(rs), Results: make([]jsonResult, len(rs))}
	for i, r := range rs {
		j := jsonResult{Result: r, Hash: fmt.Sprintf("%016x", r.Hash), Checks: make([]jsonCheck, len(r.Checks))}
		for i, c := range r.Checks {
			j.Checks[i] = jsonCheck{c, c.At.Seconds()}
		}
		report.Results[i] = j
	}
	return WriteJSON(w, report)
}

// WriteJSON writes a value as indented JSON. It writes nothing if encoding fails.
func WriteJSON(w io.Writer, v any) error {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", "  ")
	if err := e.Encode(v); err != nil {
		return err
	}
	_, err := w.Write(b.Bytes())
	return err
}

var (
	//go:embed results.schema.json
	resultsSchema []byte
	//go:embed matrix.schema.json
	matrixSchema []byte
)

// JSONSchema returns the JSON schema of the output of JSON.
func JSONSchema() []byte { return slices.Clone(resultsSchema) }

// MatrixSchema returns the JSON schema of the output of MatrixJSON.
func MatrixSchema() []byte { return slices.Clone(matrixSchema) }
