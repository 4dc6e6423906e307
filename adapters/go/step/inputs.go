package step

import (
	"strconv"
	"strings"
)

// NumberedInput names one of several inputs of the same kind: "wake", "wake_2", "wake_3" and so on.
func NumberedInput(kind string, index int) string {
	if index == 0 {
		return kind
	}
	return kind + "_" + strconv.Itoa(index+1)
}

// NumberedInputs returns the first `count` of these names.
func NumberedInputs(kind string, count int) (all []string) {
	for index := 0; index < count; index++ {
		all = append(all, NumberedInput(kind, index))
	}
	return all
}

// SplitInput is the inverse of NumberedInput.
func SplitInput(input string) (kind string, index int) {
	kind, suffix, hasSuffix := strings.Cut(input, "_")
	if hasSuffix {
		if number, err := strconv.Atoi(suffix); err == nil {
			return kind, number - 1
		}
	}
	return kind, 0
}
