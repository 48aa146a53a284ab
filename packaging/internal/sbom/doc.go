// Command sbom prints a CycloneDX software bill of materials for a directory: its ELF files, and the Go modules that the
// linker recorded in each, with their licences. The result depends only on the files and on SOURCE_DATE_EPOCH.
package main
