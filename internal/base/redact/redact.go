// Package redact removes credentials from command lines before they are stored.
package redact

import (
	"slices"
	"strings"

	"eddy/internal/base/lazy"
)

// Mark takes the place of a credential.
const Mark = "REDACTED"

// secretName is the pattern of the names of flags and parameters whose values are credentials. Only the end of a name
// counts, so that --token-ttl is kept. The short words must stand alone, so that --bypass is kept too.
const secretName = `(?:[\w.-]*(?:password|passwd|passphrase|token|secret|(?:api|secret|access)[_.-]?key)|` +
	`(?:[\w.-]*[_.-])?(?:pass|pwd))`

var (
	secretFlag = lazy.Regexp(`(?i)^` + secretName + `$`)
	// secretParameter matches name=value in a URL's query, a connection string or an assignment of a variable.
	secretParameter = lazy.Regexp(`(?i)((?:^|[?&;,\s])` + secretName + `=)(?:'[^']*'|"[^"]*"|[^&;\s]+)`)
	// mysqlUser matches the user information of an address for Go's MySQL driver, such as me:hush@tcp(host)/db.
	mysqlUser = lazy.Regexp(`^[^\s:]+:.*(@(?:(?:tcp[46]?|unix)\(|/))`)
)

// serverFlags take the address of a NATS server, in which the scheme is optional.
var serverFlags = []string{"nats", "on"}

// Args returns a copy of a command line without the values of flags such as --nats-password, the user information
// of addresses, and the values of parameters such as password=hush.
func Args(args []string) []string {
	clean := slices.Clone(args)
	for i, arg := range args {
		previous := ""
		if i > 0 {
			previous = args[i-1]
		}
		prefix, flag, value := splitArg(arg, previous)
		flag = strings.ReplaceAll(strings.ToLower(strings.TrimLeft(flag, "-")), "_", "-")

		// Another program's flag of such a name may be a switch, and then the next argument is a flag.
		isValue := prefix != "" || !strings.HasPrefix(value, "-") || strings.HasPrefix(flag, "nats-")
		if secretFlag().MatchString(flag) && isValue {
			clean[i] = prefix + Mark
		} else {
			value = addresses(value, slices.Contains(serverFlags, flag))
			clean[i] = prefix + secretParameter().ReplaceAllString(value, "${1}"+Mark)
		}
	}
	return clean
}

// splitArg returns the value in an argument and the flag that it may belong to, which is either in the same argument or
// the previous one. The prefix is the part of the argument before the value, such as "--token=".
func splitArg(arg, previous string) (prefix, flag, value string) {
	if name, rest, joined := strings.Cut(arg, "="); joined && strings.HasPrefix(arg, "-") {
		return name + "=", name, rest
	}
	if strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=") {
		return "", previous, arg
	}
	return "", "", arg
}

// addresses replaces the user information of the URLs in text. If bare is set, text is an address even without a
// scheme.
func addresses(text string, bare bool) string {
	parts := strings.Split(text, "://")
	if len(parts) == 1 && mysqlUser().MatchString(text) {
		return mysqlUser().ReplaceAllString(text, Mark+"${1}")
	}

	for i, part := range parts {
		authority, _, _ := strings.Cut(part, "/")
		if at := strings.LastIndexByte(authority, '@'); at >= 0 && (i > 0 || bare) {
			parts[i] = Mark + part[at:]
		}
	}
	return strings.Join(parts, "://")
}
