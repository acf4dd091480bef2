package module

import "time"

// DefaultPoll is how often Ansible asks for a job, in seconds, unless the task says otherwise.
const DefaultPoll = 15

// JobLimit returns how long a task with async really has in Ansible, which playbooks rely on: the usual
// way to reboot gives "sleep 2 && reboot" one second. Poll is in seconds, and 0 if nobody waits for the job.
// Without async, the result is 0.
//
// The host lets a job start for five seconds, and then counts in steps of five. The control node counts
// only whole pauses, and not the half second or so that each of its questions takes.
func JobLimit(async time.Duration, poll float64) time.Duration {
	if async <= 0 {
		return 0
	}
	const step = 5 * time.Second
	onHost := step + (async+step-1)/step*step
	pause := time.Duration(poll * float64(time.Second))
	if pause <= 0 {
		return onHost
	}
	questions := (async + pause - 1) / pause
	return min(onHost, questions*pause+questions/2*time.Second)
}
