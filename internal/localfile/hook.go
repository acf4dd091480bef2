package localfile

// Hook gives hrun the origins of an exported type that embeds it, without adding to that type's API.
// Two readings of an unchanged path have equal hooks. To compare values from anywhere, use [Equal].
type Hook struct {
	file   Origin  // may be zero
	within Listing // likewise
	name   string  // in the listing
}

// NewHook returns the hook for a single file.
func NewHook(file Origin) Hook { return Hook{file: file} }

func (h Hook) hook() Hook { return h }

func (h *Hook) setHook(to Hook) { *h = to }

// Hooked is a struct that embeds a [Hook], next to other fields.
type Hooked interface{ hook() Hook }

// Set replaces the hook of a struct in another package.
func Set(v interface{ setHook(Hook) }, to Hook) { v.setHook(to) }

// FileOf returns the file that a value was read from, or zero.
func FileOf(v Hooked) Origin { return v.hook().file }

// OriginsOf returns the origins of the values. A [Listing] is one of them only if all its entries
// are there, since a program that has picked some may not want a new one either.
func OriginsOf[T Hooked](values ...T) (all []Origin) {
	seen, count := map[Hook]bool{{}: true}, map[Listing]int{}
	for _, v := range values {
		h := v.hook()
		if seen[h] {
			continue
		}
		seen[h] = true
		if h.file.Path != "" && !isIncidental(h.name) {
			all = append(all, h.file)
		}
		count[h.within]++
		if count[h.within] == h.within.size {
			all = append(all, h.within.Origin)
		}
	}
	return all
}
