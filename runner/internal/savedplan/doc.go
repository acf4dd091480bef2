// Package savedplan groups the code behind runner/plan: what the digests of a saved plan are made
// from, and how a check or a run is compared with a plan. internal/program/planinput collects the
// inputs of a plan.
//
// These packages may import runner/plan, runner/report and fault, but no part of the engine.
package savedplan
