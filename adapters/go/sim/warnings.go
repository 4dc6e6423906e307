// The member `warns` of the answer to hello.

package sim

var warners []func() string

// Warn adds a remark to the report. Call it before Main. The function runs once the settings have
// their values, and returns "" if it has nothing to say.
func Warn(text func() string) { warners = append(warners, text) }

func addWarnings(answer Object) {
	var all []string
	for _, warner := range warners {
		if text := warner(); text != "" {
			all = append(all, text)
		}
	}
	if all != nil {
		answer["warns"] = all
	}
}
