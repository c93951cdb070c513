package tables

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"eddy/internal/stored/model"
	"eddy/internal/test/testscale"
)

// The inputs are what the named versions of sqlite3 print for one query.
func TestEveryVersionGivesTheSameResult(t *testing.T) {
	const head = "INSERT INTO t(\"a\n\"\"\",b,b,c,d) VALUES("
	const want = `{"a\n\"":"\u001b\\'\n\r","b":0.30000000000000004,"b":-1e999,"c":"\u0000A","d":null}` + "\n"
	const replaced = `replace(replace('` + "\x1b" + `\''\n\r','\r',char(13)),'\n',char(10))`
	const escaped = `unistr('\u001b\\''\u000a\u000d')`
	for version, values := range map[string]string{
		"3.38": replaced + `,0.3000000000000000444,-1e999,X'0041',NULL`,
		"3.45": replaced + `,0.300000000000000044,-9.0e+999,X'0041',NULL`,
		"3.50": escaped + `,0.300000000000000044,-9.0e+999,X'0041',NULL`,
		"3.53": escaped + `,0.30000000000000004,-Inf,x'0041',NULL`,
	} {
		var got strings.Builder
		err := readDump(strings.NewReader(head+values+");\nVM-steps: 28\n"), &output{to: &got, asJSON: true})
		if err != nil || got.String() != want {
			t.Errorf("%s: got %s, error %v; want %s", version, &got, err, want)
		}
	}
}

func TestRowThatCannotBeReadIsAnError(t *testing.T) {
	for _, row := range []string{"(a) VALUES(future('x'));", "(a,b) VALUES(1);", "(a) VALUES('open);", "(a) VALUES(1),", ""} {
		if err := readDump(strings.NewReader(rowPrefix+row+"\n"), &output{to: new(strings.Builder)}); err == nil {
			t.Errorf("%q is accepted", row)
		}
	}
}

// query returns the output of a query that uses no table.
func query(t *testing.T, text string, asJSON bool) (string, error) {
	t.Helper()
	if _, err := exec.LookPath("sqlite3"); err != nil && !testscale.IsLong() {
		t.Skip("sqlite3 is not installed")
	}
	db, err := New(t.Context(), model.Of(nil), "select 1")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	var out strings.Builder
	err = db.Query(&out, text, asJSON, 0)
	return out.String(), err
}

func TestInstalledSQLiteReturnsRandomTextsUnchanged(t *testing.T) {
	parts := []string{"'", `"`, `\`, "\n", "\r", "\t", "\x1b", "\x7f", "n", "r", "012", "u000a", "é", "😀", ",", ");", "5",
		rowPrefix, endPrefix}
	rng := rand.New(rand.NewPCG(1, 1))
	var texts, rows []string
	for range 1500 {
		var text string
		for range rng.IntN(7) {
			text += parts[rng.IntN(len(parts))]
		}
		texts = append(texts, text)
		rows = append(rows, fmt.Sprintf("(cast(x'%x' as text))", text))
	}

	out, err := query(t, "values "+strings.Join(rows, ","), true)
	if err != nil {
		t.Fatal(err)
	}
	decoder := json.NewDecoder(strings.NewReader(out))
	for _, want := range texts {
		var row struct{ Column1 string }
		if err := decoder.Decode(&row); err != nil || row.Column1 != want {
			t.Fatalf("got %q, error %v; want %q", row.Column1, err, want)
		}
	}
}

func TestEachStatementHasItsOwnTable(t *testing.T) {
	got, err := query(t, "select 1 a; select 1 where 0; select 'x' a; explain query plan select 1", false)
	if want := "a\n1\na\nx\nQUERY PLAN\n"; err != nil || !strings.HasPrefix(got, want) {
		t.Errorf("got %q, error %v; want it to begin with %q", got, err, want)
	}
}

func TestTextMayBeInDoubleQuotes(t *testing.T) {
	if got, err := query(t, `select "read" type`, false); err != nil || got != "type\nread\n" {
		t.Errorf("got %q, %v, want the column type with the value read", got, err)
	}
}

func TestErrorBeginsWithItsCause(t *testing.T) {
	for text, want := range map[string]string{
		"select * from nope":               "--sql: no such table: nope",
		"select abs(-9223372036854775808)": "--sql: integer overflow",
	} {
		if _, err := query(t, text, false); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}
