// Package bundled finds the third-party Go code in binaries, and its licences. It takes the modules from what the linker
// recorded, and their texts from the source tree in the working directory: from vendor/, or else from the module cache.
package bundled
