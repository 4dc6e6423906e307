//go:build scrutineer

// This patch applies to the versions of client-go whose elector has the option Recovery.

package leaderelection

import "time"

// recordAttempt forgets the time unless Recovery needs it, since its age would multiply the states.
func (le *LeaderElector) recordAttempt() {
	if le.real_recordAttempt(); le.config.Recovery == nil {
		le.lastAttemptTime = time.Time{}
	}
}
