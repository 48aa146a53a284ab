package webserver

import (
	"fmt"
	"regexp"
)

const errno = `: (no such file or directory|permission denied|is a directory|not a directory|file name too long|too many open files)$`

// causes restate the toolkit's errors, which are untyped and may quote a password or a private key. No group captures text
// of the file.
var causes = []struct{ pattern, text string }{
	{`^yaml: unmarshal errors:\s+line (\d+): field .* not found`, "line $1: unknown key"},
	{`^yaml: unmarshal errors:\s+line (\d+): cannot unmarshal`, "line $1: the value has the wrong type"},
	{`^yaml: unmarshal errors:\s+line (\d+): .* already set`, "line $1: the key is repeated"},
	{`^yaml: line (\d+):`, "line $1: invalid YAML"},
	{`^yaml:`, "invalid YAML"},
	{`^(crypto/bcrypt|strconv\.Atoi):`, "a password in basic_auth_users is not a bcrypt hash"},
	{`^missing one of (cert|key) `, "tls_server_config needs $1 or ${1}_file"},
	{`(?s)^failed to read (cert_file|key_file) .*` + errno, "cannot read $1: $2"},
	{`(?s)^(?:open|read) .*` + errno, "cannot read this file or its client_ca_file: $1"},
	{`^failed to load X509KeyPair`, "the certificate and the key are not a matching pair in unencrypted PEM format"},
	{`^invalid ClientAuth`, "unknown client_auth_type"},
	{`^client CA`, "a client CA needs client_auth_type"},
	{`^unknown (cipher|curve|TLS version):`, "unknown $1"},
	{`^(HTTP header|invalid value for) `, "unsupported name or value in headers"},
}

// configError describes an error of the toolkit without quoting the file.
func configError(file, message string) error {
	for _, cause := range causes {
		re := regexp.MustCompile(cause.pattern)
		if match := re.FindStringSubmatchIndex(message); match != nil {
			return fmt.Errorf("%s: %s", file, re.ExpandString(nil, cause.text, message, match))
		}
	}
	return fmt.Errorf("%s: invalid web configuration; check it with: promtool check web-config", file)
}
