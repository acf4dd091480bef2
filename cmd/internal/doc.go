// Package internal groups the programs that mage runs, and what hrun and hrun-temporal share
// (ageidentity, helptext). They may import any part of the product. The helpers of tests are in
// internal/dev.
package internal
