package plaintext

import "testing"

// checkLevels takes lines with their level and message, or with "" if they have no level.
func checkLevels(t *testing.T, lines [][2]string) {
	t.Helper()
	for _, line := range lines {
		text, want := line[0], line[1]
		if want == "" {
			want = ": " + text
		}

		level, message := LevelOf([]byte(text))
		if got := level.String() + ": " + string(message); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestTheLevelsOfPopularLoggersAreRead(t *testing.T) {
	for logger, lines := range map[string][][2]string{
		"slog": {
			{"2026/01/01 00:00:00 WARN slow n=1", "warn: slow n=1"},
			{"n1: 2026/01/01 00:00:00.000001 main.go:9: ERROR+2 full", "error: full"},
			{"my node2026/01/01 00:00:00 /a(b)/main.go:9: DEBUG-4 tick", "debug: tick"},
			{"INFO 2026/01/01 00:00:00 ERROR full", "error: full"},
			{"00:00:00 DEBUG tick", "debug: tick"},
			{"00:00:00 DEBUG 2026/01/01 00:00:00 WARN quoted", "debug: 2026/01/01 00:00:00 WARN quoted"},
			{`time=2026-01-01T00:00:00.000Z level=ERROR msg="it is full"`, `error: msg="it is full"`},
		},
		"log with a prefix": {
			{"ERROR: 2026/01/01 00:00:00 full", "error: 2026/01/01 00:00:00 full"},
			{"[INFO] 2026/01/01 00:00:00 error: none", "info: 2026/01/01 00:00:00 error: none"},
			{"n1 2026/01/01 00:00:00 error: full", "error: full"},
		},
		"zap": {
			{"2026-01-01T00:00:00.000+0100\tWARN\tmain.go:9\tslow", "warn: main.go:9\tslow"},
			{"1.7672256e+09\tfatal\tfull", "fatal: full"},
			{"2026-01-01T00:00:00.000Z\t\x1b[33mWARN\x1b[0m\tslow", "warn: slow"},
		},
		"logrus": {
			{`time="2026-01-01T00:00:00Z" level=warning msg=slow`, "warn: msg=slow"},
			{"\x1b[31mERRO\x1b[0m[0003] full      ", "error: full"},
			{"\x1b[31mERRO\x1b[0m[2026-01-01T00:00:00Z] full", "error: full"},
		},
		"zerolog": {
			{"\x1b[90m8:56AM\x1b[0m \x1b[33mWRN\x1b[0m \x1b[1mslow\x1b[0m \x1b[36mn=\x1b[0m1", "warn: slow n=1"},
			{"8:56AM ERR main.go:9 > full", "error: main.go:9 > full"},
			{"<nil> DBG tick", "debug: tick"},
		},
		"charmbracelet/log": {
			{"2026/01/01 00:00:00 ERRO full", "error: full"},
			{"ERRO <node/main.go:11> n1: full", "error: <node/main.go:11> n1: full"},
		},
		"klog": {
			{"W0103 08:56:28.211493   17528 main.go:12] slow", "warn: slow"},
			{`E0103 08:56:28.211519   17528 main.go:12] "full" err="no space"`, `error: "full" err="no space"`},
		},
		"tint":  {{"\x1b[2mJan  3 08:56:28.211\x1b[0m \x1b[93mWRN\x1b[0m slow", "warn: slow"}},
		"hclog": {{"2026-01-01T00:00:00.211Z [WARN]  raft: slow: n=1", "warn: raft: slow: n=1"}},
		"Python's logging": {
			{"WARNING:root:slow", "warn: slow"},
			{"CRITICAL:node.store:full", "fatal: node.store:full"},
			{"2026-01-01 00:00:00,741 - node - WARNING - slow", "warn: slow"},
			{"2026-01-01 00:00:00,741 WARNING  slow", "warn: slow"},
			{"2026-01-01 00:00:00,741 [WARNING] node: slow", "warn: node: slow"},
		},
		"loguru":    {{"2026-01-01 00:00:00.741 +00:00 | WARNING  | __main__:h:8 - slow", "warn: __main__:h:8 - slow"}},
		"structlog": {{"2026-01-01 00:00:00 [error    ] full", "error: full"}},
		"env_logger": {
			{"[2026-01-01T00:00:00Z INFO  node::store] ready", "info: ready"},
			{"\x1b[90m[\x1b[0m2026-01-01T00:00:00Z \x1b[31mERROR\x1b[0m n] x", "error: x"},
		},
		"tracing": {
			{"2026-01-01T00:00:00.947030Z ERROR node: full", "error: node: full"},
			{"\x1b[2m2026-01-01T00:00:00.947030Z\x1b[0m \x1b[32m INFO\x1b[0m n: no ERROR so far", "info: n: no ERROR so far"},
			{" WARN node: slow", "warn: node: slow"},
		},
		"logback":           {{"20:49:07.962 [pool-1 thread] WARN  org.example.Node - slow", "warn: org.example.Node - slow"}},
		"java.util.logging": {{"Jan 03, 2027 8:56:03 AM Node main", ""}, {"SEVERE: full", "error: full"}},
		"winston": {
			{`error: full {"n":1}`, `error: full {"n":1}`},
			{"\x1b[33mwarn\x1b[39m:    slow", "warn: slow"},
			{`{"level":"warn","message":"slow"}`, `warn: {"level":"warn","message":"slow"}`},
		},
		"pino-pretty":   {{"[08:56:01.424] WARN (16958): slow", "warn: (16958): slow"}},
		"log4js":        {{"\x1b[33m[2026-01-01T00:00:00.525] [WARN] default - \x1b[39mslow", "warn: default - slow"}},
		"Ruby's Logger": {{"W, [2026-01-01T00:00:00.895701 #19074]  WARN -- : slow", "warn: slow"}},
		"Go's runtime": {
			{"panic: full", "fatal: panic: full"},
			{"fatal error: concurrent map writes", "fatal: fatal error: concurrent map writes"},
			{"WARNING: DATA RACE", "warn: DATA RACE"},
		},
	} {
		t.Run(logger, func(t *testing.T) { checkLevels(t, lines) })
	}
}

func TestALevelMayFollowTimesPunctuationAndNames(t *testing.T) {
	checkLevels(t, [][2]string{
		{"ERROR full", "error: full"},
		{"ERROR: it is full: really", "error: it is full: really"},
		{"Error: -5 is negative", "error: -5 is negative"},
		{"ERROR[disk full", "error: [disk full"},
		{"[error] full", "error: full"},
		{"[ERROR: disk full] n=1", "error: disk full] n=1"},
		{"[08:56:01 WRN] slow", "warn: slow"},
		{"*** WARNING *** slow", "warn: *** slow"},
		{"❌ ERROR full", "error: full"},
		{"[node n1] (store) ERROR full", "error: full"},
		{"n1 [WARN] slow", "warn: slow"},
		{"Node n1: warning: slow", "warn: slow"},
		{"n1|error|full", "error: full"},
		{"node::store: ERROR full", "error: full"},
		{"node[12]: ERROR full", "error: full"},
		{"error.go:12: INFO ready", "info: ready"},
		{"node.py:12 WARNING slow", "warn: slow"},
		{"Sun Jan  3 08:56:28 UTC 2027 ERROR full", "error: full"},
		{"03-Jan-2027 08:56:03.123 SEVERE [main] full", "error: [main] full"},
		{"2026-01-01 00:00:00.1 -0500 WARN slow", "warn: slow"},
		{"2026-01-01T00:00:00Z\tstore\twarn\tslow", "warn: slow"},
		{"   0.001234s ERROR full", "error: full"},
		{"\x1b[31merror\x1b[0m full", "error: full"},
		{`ts=1 caller=main.go:9 level=error err="it is full"`, `error: err="it is full"`},
	})
}

func TestAWordOfTheMessageIsNoLevel(t *testing.T) {
	for _, text := range []string{
		"", " ", "[", "[]", "(", ":", "=", "E", "node", "1-", "\x1b[",
		"2026/01/01 00:00:00 no ERROR so far",
		"2026/01/01 00:00:00 error count is 0",
		"2026/01/01 00:00:00 Info about the peers",
		"2026/01/01 00:00:00 ERROR-free run",
		"2026/01/01 00:00:00 ERRORS: 0",
		"2026/01/01 00:00:00 ERROR_RATE is 0",
		"2026/01/01 00:00:00 set level=error",
		"2026/01/01 00:00:00 3 ERROR replies",
		"2026/01/01 00:00:00 1,200 ERROR replies",
		"2026/01/01 00:00:00 GET ERROR",
		"retry at 10:20:30 ERROR or not",
		"level=error is the setting",
		"error=3 warn=4",
		"ok: 3 error: 0",
		"status: error",
		"type: error, code: 11",
		"got [ERROR] from n2",
		"[no ERROR so far]",
		"[ok error]",
		"map[error:3]",
		"{error: 3}",
		`"ERROR" is a word`,
		`msg="no ERROR so far"`,
		`reason="an ERROR: x" n=1`,
		"Error::Timeout has occurred",
		"  error: null,",
		"3\terror\tin a table",
		"E1234 is a code",
		`{"body":{"level":"error"},"type":"x"}`,
	} {
		checkLevels(t, [][2]string{{text, ""}})
	}
}

func FuzzClassify(f *testing.F) {
	f.Add("n1 2026/01/01 00:00:00 [a WARN b] x\nReceived {c1 n0 {\"type\":\"}\"}} a=1\nSent {\"dest\":\"body\"} a=1\n")
	f.Add("time=2026-01-01T00:00:00.000+01:00 level=INFO msg=\"x\"\nW0103 08:56:28.2 1 a.go:1] x\n03-Jan-2027 node 1: err")
	f.Fuzz(func(t *testing.T, log string) {
		lines, _ := classify(log)
		for _, line := range lines {
			TimeOf(line.Text)
			if len(line.Message) > len(line.Text) {
				t.Errorf("%q has the message %q", line.Text, line.Message)
			}
		}
	})
}
