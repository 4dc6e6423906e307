// This file reads the settings of a session from a connection string. Its address, its user and its
// password change nothing.

package link

import (
	"net/url"
	"regexp"
	"strings"

	"scrutineer/lists"
)

var ignored = strings.Fields(`host hostaddr port user password passfile dbname database service
	connect_timeout fallback_application_name client_encoding datestyle extra_float_digits
	binary_parameters disable_prepared_binary_result target_session_attrs load_balance_hosts
	channel_binding require_auth min_protocol_version max_protocol_version gssencmode`)

func sessionOptions(parameters map[string]string) (options map[string]string) {
	for name, value := range parameters {
		name = strings.ToLower(name)
		isOfSocket := strings.HasPrefix(name, "ssl") || strings.HasPrefix(name, "krb") ||
			strings.HasPrefix(name, "keepalives")
		if isOfSocket || lists.Has(ignored, name) {
			continue
		} else if options == nil {
			options = map[string]string{}
		}
		options[name] = value
	}
	return options
}

var (
	pair   = regexp.MustCompile(`(\w[\w.]*)\s*=\s*(?:'((?:[^'\\]|\\.)*)'|((?:[^\s\\]|\\.)*))`)
	escape = regexp.MustCompile(`\\(.)`)
)

// ParametersIn reads a URL, or pairs such as "host=db search_path='jobs'".
func ParametersIn(text string) (map[string]string, error) {
	all := map[string]string{}
	if strings.HasPrefix(text, "postgres://") || strings.HasPrefix(text, "postgresql://") {
		_, query, _ := strings.Cut(text, "?")
		values, err := url.ParseQuery(query)
		for name := range values {
			all[name] = values.Get(name)
		}
		return all, err
	}
	for _, match := range pair.FindAllStringSubmatch(text, -1) {
		all[match[1]] = escape.ReplaceAllString(match[2]+match[3], "$1")
	}
	return all, nil
}
