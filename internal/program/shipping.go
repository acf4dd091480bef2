package program

// ShippingUpdate names the rolling update that shipped services make of their stage. It is the same
// whichever services a host has, and in whatever order.
const ShippingUpdate = "shipped services"

// Inferrer is a task that a deferred one has made, with texts that may be secret. Output masks them, but digests
// do not, since the next run may find others.
type Inferrer interface{ InferredSecrets() []string }
