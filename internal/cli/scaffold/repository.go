package scaffold

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
)

// repository is a Git repository from which the go command fetches Eddy's module.
type repository struct {
	Path     string // the module path under which the go command finds it, such as example.org/team/eddy.git
	Revision string // a commit, a tag or a branch
}

// repositoryAddress matches the addresses that Git accepts, and module paths. The groups are the scheme, the host, the
// port or colon, the path and the revision with its @. A user name is left out.
var repositoryAddress = regexp.MustCompile(`^((?:https?|ssh|git|git\+ssh)://)?(?:[^/@]+@)?` +
	`([\w-]+(?:\.[\w-]+)*)(:\d*/|[:/])([\w~.+-][\w~.+/-]*)(@[^ %:]*)?$`)

// usableRevision matches the revisions that the go command accepts, with their @.
var usableRevision = regexp.MustCompile(`^@\w[\w.+-]*$`)

// These are the advice for a repository whose address cannot be written in go.mod.
const (
	remedyOfAlias = "give an address such as example.org/eddy.git, and map it to the real one with " +
		"git config --global url.REAL.insteadOf https://example.org/eddy"
	remedyOfAddress = "go.mod names a repository by a host with a dot and without a port, so " + remedyOfAlias
)

// parseRepository converts the address of a repository, which may end with @REVISION. It returns nil and no error if
// the text is not an address. Its errors do not quote the address, which may contain a password.
func parseRepository(address string) (*repository, error) {
	m := repositoryAddress.FindStringSubmatch(address)
	if m == nil {
		return nil, checkNonAddress(address)
	}
	scheme := m[1]
	host := strings.ToLower(m[2])
	separator := m[3]
	path := strings.TrimRight(m[4], "/")
	revision := m[5]

	hasDot := strings.Contains(host, ".")
	isDirectory := !hasDot && scheme == "" && (separator == "/" || len(host) == 1) // One letter is a drive.
	hasPort := separator != "/" && (scheme != "" || separator != ":")
	switch {
	case isDirectory:
		return nil, nil
	case !hasDot || hasPort:
		return nil, fmt.Errorf("--eddy: the address of %s cannot be used: %s", host, remedyOfAddress)
	case revision == "@":
		return nil, errors.New("--eddy: the revision after @ is missing: give a commit, or remove the @ to use HEAD")
	case revision != "" && !usableRevision.MatchString(revision):
		return nil, errors.New("--eddy: the go command accepts no revision with a slash or another special " +
			"character: give its commit, which git rev-parse prints")
	}

	// The suffix tells the go command to use Git. It already knows these hosts, and rejects the suffix there.
	path = strings.TrimSuffix(path, ".git")
	if host != "github.com" && host != "bitbucket.org" {
		path += ".git"
	}
	return &repository{Path: host + "/" + path, Revision: cmp.Or(strings.TrimPrefix(revision, "@"), "HEAD")}, nil
}

// checkNonAddress returns an error if a text that does not match repositoryAddress was evidently meant as an address.
func checkNonAddress(text string) error {
	withoutSpaces := strings.NewReplacer(" ", "-", "%20", "-").Replace(text)
	if withoutSpaces != text {
		if r, _ := parseRepository(withoutSpaces); r != nil {
			return errors.New("--eddy: the address cannot be used, because go.mod allows no space in it: " +
				remedyOfAlias)
		}
	}

	if strings.Contains(text, "://") {
		return errors.New("--eddy: the address cannot be used: " + remedyOfAddress)
	}
	return nil
}

// fetch downloads the module, checks that it has the given path and suits the starters, and returns its go.mod file and
// the commit.
func (r *repository) fetch(module string) (mod []byte, commit string, err error) {
	out, err := r.runGo(os.TempDir(), "mod", "download", "-json", r.Path+"@"+r.Revision)
	var download struct {
		Error, GoMod, Dir string
		Origin            struct{ Hash string }
	}
	_ = json.Unmarshal(out, &download) // A command that has failed may print no JSON.
	if download.Error != "" {
		err = errors.New(download.Error)
	}
	if err != nil {
		return nil, "", fmt.Errorf("--eddy: cannot fetch the repository: %w\n"+
			"Check the address and the revision. If Git reaches it only by SSH, "+
			"run git config --global url.git@HOST:.insteadOf https://HOST/", err)
	}

	mod, err = os.ReadFile(download.GoMod)
	if err == nil && directive(mod, "module") != module {
		err = fmt.Errorf("--eddy %s: its go.mod does not declare the module %s", r.Path, module)
	}
	if err == nil && !suitsStarters(os.DirFS(download.Dir)) {
		err = fmt.Errorf("--eddy %s@%s %s: give a later commit, such as the one that this program was built from",
			r.Path, r.Revision, tooOld)
	}
	return mod, cmp.Or(download.Origin.Hash, r.Revision), err
}

// runGo runs the go command in a directory, and returns its output. The repository may be private, so the command
// fetches it directly, and does not reveal its name to a proxy or a checksum database.
func (r *repository) runGo(dir string, args ...string) ([]byte, error) {
	settings, err := exec.Command("go", "env", "-json", "GONOPROXY", "GONOSUMDB").Output()
	var private map[string]string
	if err == nil {
		err = json.Unmarshal(settings, &private)
	}
	if err != nil {
		return nil, fmt.Errorf("go env: %w", err)
	}

	var stderr bytes.Buffer
	c := exec.Command("go", args...)
	c.Dir = dir
	c.Stderr = &stderr
	c.Env = append(os.Environ(), "GOWORK=off")
	for name, patterns := range private {
		c.Env = append(c.Env, name+"="+strings.TrimPrefix(patterns+","+r.Path, ","))
	}

	out, err := c.Output()
	if err != nil {
		err = fmt.Errorf("go %s: %w\n%s", strings.Join(args, " "), err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, err
}
