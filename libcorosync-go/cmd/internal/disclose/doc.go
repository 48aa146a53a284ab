// Package disclose decides which keys and values a report may show. A key that it does not list may be a secret, and so may
// its name: any stray line with a colon becomes a key.
package disclose
