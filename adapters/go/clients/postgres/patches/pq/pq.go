//go:build scrutineer

// This patch replaces the connections of lib/pq. Its errors and its arrays stay.

package pq

import (
	"database/sql/driver"

	"scrutineer/clients/postgres/link"
	"scrutineer/clients/postgres/sqldriver"
)

func init() { link.HasDriver = true }

func DialOpen(_ Dialer, name string) (driver.Conn, error) {
	checker, _ := interface{}(&conn{}).(driver.NamedValueChecker)
	library := &sqldriver.Library{NewError: simError, Checker: checker,
		ErrInFailedTransaction: ErrInFailedTransaction}
	return library.Open(name)
}

func simError(fields map[string]string, query string) error {
	made := &Error{Severity: "ERROR", Code: ErrorCode(fields["code"]), Message: fields["message"],
		Detail: fields["detail"], Hint: fields["hint"], Position: fields["position"],
		Schema: fields["schema"], Table: fields["table"], Column: fields["column"],
		DataTypeName: fields["datatype"], Constraint: fields["constraint"]}
	// From version 1.11 on, the text of an error has its place in the query.
	if c, ok := interface{}(&conn{}).(interface{ handleError(error, ...string) error }); ok {
		return c.handleError(made, query)
	}
	return made
}
