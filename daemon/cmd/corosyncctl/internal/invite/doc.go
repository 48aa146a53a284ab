// Package invite connects a new node to a member of the cluster, and authenticates both with a token.
//
// The connection is TLS 1.3. The token holds the SHA-256 digest of the listener's ephemeral certificate, and a random
// secret, which the client sends once the certificate has matched. The listener sends no application data before it has
// checked the secret. Its private key exists only in memory.
//
// The caller defines the messages, and closes the listener when the invitation has been used.
package invite
