package pacemaker

import "time"

// StartDelay returns the time that Grace, or its default, adds to every failover.
func (s Service) StartDelay() time.Duration { return max(s.grace(), 0) }
