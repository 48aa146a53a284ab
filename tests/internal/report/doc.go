// Package report writes benchmark results into a Markdown page that also contains static text.
//
// A generated section lies between two marker lines. [Update] replaces one section and leaves all other bytes unchanged:
//
//	<!-- begin TestEtcd -->
//	...
//	<!-- end TestEtcd -->
//
// [Machine] and [Revision] describe where and what was measured.
package report
