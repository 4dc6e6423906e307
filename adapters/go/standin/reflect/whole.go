// Package reflect selects among simulated channels.
package reflect

import (
	"reflect"

	"scrutineer/sched"
)

func Select(cases []reflect.SelectCase) (int, reflect.Value, bool) {
	return sched.SelectValues(cases)
}
