// Package models checks the project's Promela models with spin. Each model is kept beside the code that it describes.
package models
