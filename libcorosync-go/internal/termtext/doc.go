// Package termtext fits paragraphs and tables to the width of a terminal. A width of 0 stands for a pipe or a file, where
// each paragraph and each row stays one line.
package termtext
