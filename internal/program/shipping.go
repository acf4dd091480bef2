package program

// ShippingUpdate names the rolling update that shipped services make of their stage. It is the same
// whichever services a host has, and in whatever order.
const ShippingUpdate = "shipped services"
