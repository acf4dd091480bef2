// Package connect groups what a run needs to log in: its credentials, the transports that are not
// exported, and what those share with runner/transport and the session.
//
// These packages may import runner/transport and recipes, but no reporter and no part of the engine.
package connect
