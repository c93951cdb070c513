// Package redact removes credentials from command lines before they are stored.
package redact

import (
	"slices"
	"strings"
)

// Mark takes the place of a credential.
const Mark = "REDACTED"

// secretWords are the endings of the names of flags whose values are credentials.
var secretWords = []string{"password", "passwd", "token", "secret", "api-key", "secret-key"}

// serverFlags take the address of a NATS server, in which the scheme is optional.
var serverFlags = []string{"nats", "on"}

// Args returns a copy of a command line without the values of flags such as --nats-password, and without the user
// information of URLs.
func Args(args []string) []string {
	clean := slices.Clone(args)
	for i, arg := range args {
		prefix, flag, value := "", "", arg
		if name, rest, joined := strings.Cut(arg, "="); joined && strings.HasPrefix(arg, "-") {
			prefix, flag, value = name+"=", name, rest
		} else if i > 0 && strings.HasPrefix(args[i-1], "-") && !strings.Contains(args[i-1], "=") {
			flag = args[i-1]
		}
		flag = strings.ReplaceAll(strings.ToLower(strings.TrimLeft(flag, "-")), "_", "-")
		secret := slices.ContainsFunc(secretWords, func(word string) bool { return strings.HasSuffix("-"+flag, "-"+word) })
		// Another program's flag of such a name may be a switch, and then the next argument is a flag.
		if secret && (prefix != "" || !strings.HasPrefix(value, "-") || strings.HasPrefix(flag, "nats-")) {
			clean[i] = prefix + Mark
		} else {
			clean[i] = prefix + addresses(value, slices.Contains(serverFlags, flag))
		}
	}
	return clean
}

// addresses replaces the user information of the URLs in text. If bare is set, text is an address even without a scheme.
func addresses(text string, bare bool) string {
	parts := strings.Split(text, "://")
	for i, part := range parts {
		authority, _, _ := strings.Cut(part, "/")
		if at := strings.LastIndexByte(authority, '@'); at >= 0 && (i > 0 || bare) {
			parts[i] = Mark + part[at:]
		}
	}
	return strings.Join(parts, "://")
}
