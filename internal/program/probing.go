package program

// Probing says when the probe of a flow's step may be sent, and who may use its answer. By
// default it may be sent ahead of time, and serves all steps with the same probe.
type Probing struct {
	// Outbound means that the probe sends a request to a server. It is never sent ahead of time.
	Outbound bool

	// Value means that the answer is handed to the playbook, and may differ without any change,
	// as the time does. No two steps get the same answer.
	Value bool

	// Awaits means that the step waits for something to happen. It is probed when it is due, and
	// no later step gets an older answer.
	Awaits bool

	// Paired means that the step's scripts run on the control node, and reach the host through
	// [RemoteShell]. A change must be one that always runs.
	Paired bool
}
