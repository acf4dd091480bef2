package binding

import (
	"cmp"
	"context"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/value/decode"
	"github.com/hrun-dev/hrun/inventory"
)

// A program may apply what it has decoded any number of times, so that counts for as long as the
// inventory lasts. A bound recipe's parameters never leave its build, so they only count there.

func ledgerOfBuild(ctx context.Context, inv *inventory.Inventory) *decode.Ledger {
	lasting := decode.LedgerOf(inv)
	return program.PerBuild(ctx, lasting, cmp.Or(lasting, &decode.Ledger{}).Inner)
}

// ForBuild returns the inventory from which a build binds a recipe to a variable. It also notes that for later
// builds; see [decode.Ledger.Bound].
func ForBuild(ctx context.Context, inv *inventory.Inventory, variable string, recipe any) *inventory.Inventory {
	ledger := ledgerOfBuild(ctx, inv)
	ledger.NoteBound(variable, copyOf(recipe).Type())
	view := *inv
	decode.SetLedger(&view, ledger)
	return &view
}
