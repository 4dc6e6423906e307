package registry

import "context"

var All []interface{ Run(context.Context) error }

// StartAll starts each provider once. The others go on if one ends.
func StartAll() {
	for _, provider := range All {
		go provider.Run(context.Background())
	}
}
