package redact

import (
	"strings"
	"testing"
)

func TestOnlyCredentialsAreRemoved(t *testing.T) {
	for line, want := range map[string]string{
		"serve --nats-user me --nats-password hush --id n0": "serve --nats-user me --nats-password REDACTED --id n0",
		"--nats-token=a=b next -db_password hush":           "--nats-token=REDACTED next -db_password REDACTED",
		"--nats-password -hush":                             "--nats-password REDACTED",
		"--nats nats://me:h@sh@a:1,tls://hush@b/x@y":        "--nats nats://REDACTED@a:1,tls://REDACTED@b/x@y",
		"--on=me:hush@a:4222":                               "--on=REDACTED@a:4222",
		"--bug any-token x --token-ttl 5s --debug n3@4.2s":  "--bug any-token x --token-ttl 5s --debug n3@4.2s",
		"--use-token --rate 5 --nats-key key.pem":           "--use-token --rate 5 --nats-key key.pem",
		"-db-pass a -apiKey b --secret-access-key=c":        "-db-pass REDACTED -apiKey REDACTED --secret-access-key=REDACTED",
		"-dbPassword a --db.pwd b --bypass c --passes 2":    "-dbPassword REDACTED --db.pwd REDACTED --bypass c --passes 2",
		"-dsn me:h/u@sh@tcp(a:1)/db me:hush@/db":            "-dsn REDACTED@tcp(a:1)/db REDACTED@/db",
		"--url=pg://a/db?password=hush&ssl=on&api_key=b":    "--url=pg://a/db?password=REDACTED&ssl=on&api_key=REDACTED",
		"env PGPASSWORD=hush Server=a;Pwd=b;Port=1":         "env PGPASSWORD=REDACTED Server=a;Pwd=REDACTED;Port=1",
		"--actor token:mailbox=1 --key-count 3":             "--actor token:mailbox=1 --key-count 3",
	} {
		if got := strings.Join(Args(strings.Fields(line)), " "); got != want {
			t.Errorf("%s becomes %s, want %s", line, got, want)
		}
	}
}
