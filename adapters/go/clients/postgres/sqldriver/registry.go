// The globals of database/sql begin anew with each node. This file keeps what must outlast that.

package sqldriver

import (
	"database/sql/driver"
	"errors"
)

// Registered has the drivers of the packages that run as they are.
var Registered = map[string]driver.Driver{"postgres": Driver{}}

var keptErrors = map[string]error{}

// KeptError returns the same error for the same text.
func KeptError(text string) error {
	if keptErrors[text] == nil {
		keptErrors[text] = errors.New(text)
	}
	return keptErrors[text]
}
