// Package x509 has no certificates of the system, since TLS refuses nobody.
package x509

import "crypto/x509"

func SystemCertPool() (*x509.CertPool, error) { return x509.NewCertPool(), nil }
