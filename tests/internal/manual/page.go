package manual

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	extast "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"
)

// Page is a parsed Markdown file.
type Page struct {
	Path    string
	Anchors map[string]bool // of the headings, as GitHub generates them
	Links   []Link
	Blocks  []Block
	Prose   string // all text outside code blocks
}

// Link is a link or an image.
type Link struct {
	Target  string
	Section string // the nearest heading above
	InTable bool
}

// Block is a fenced code block.
type Block struct {
	Language string
	Text     string
	Section  string // the nearest heading above
}

// Read parses a file, and fails the test if it cannot be read.
func Read(t testing.TB, path string) *Page {
	t.Helper()
	source, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return Parse(path, source)
}

// Parse parses Markdown with GitHub's tables.
func Parse(path string, source []byte) *Page {
	root := parser.New(parser.WithExtensions(extension.NewTableParser())).Parse(source)
	p := &Page{Path: path, Anchors: map[string]bool{}, Prose: plainText(root, source)}
	section, inTable := "", false
	walk(root, func(node ast.Node, entering bool) {
		if node.Kind() == extast.KindTable {
			inTable = entering
		}
		if !entering {
			return
		}
		switch node := node.(type) {
		case *ast.Heading:
			section = strings.TrimSpace(plainText(node, source))
			p.addAnchor(section)
		case *ast.Link:
			p.Links = append(p.Links, Link{node.Destination.Value(source), section, inTable})
		case *ast.Image:
			p.Links = append(p.Links, Link{node.Destination.Value(source), section, inTable})
		case *ast.CodeBlock:
			if language, _ := node.Language(source); node.CodeBlockKind == ast.CodeBlockKindFenced {
				p.Blocks = append(p.Blocks, Block{language, node.Value.Str(source), section})
			}
		}
	})
	return p
}

var droppedFromAnchors = regexp.MustCompile(`[^\pL\pN_ -]`)

func (p *Page) addAnchor(heading string) {
	base := strings.ReplaceAll(droppedFromAnchors.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
	anchor := base
	for i := 1; p.Anchors[anchor]; i++ {
		anchor = fmt.Sprintf("%s-%d", base, i)
	}
	p.Anchors[anchor] = true
}

func plainText(root ast.Node, source []byte) string {
	var b strings.Builder
	walk(root, func(node ast.Node, entering bool) {
		if entering {
			return
		}
		switch node := node.(type) {
		case *ast.Text:
			b.WriteString(node.Value.Str(source))
			if node.SoftLineBreak() || node.HardLineBreak() {
				b.WriteByte('\n')
			}
		case *ast.CodeSpan:
			b.WriteString(node.Value.Str(source))
		case ast.BlockNode:
			b.WriteByte('\n')
		}
	})
	return b.String()
}

func walk(root ast.Node, visit func(node ast.Node, entering bool)) {
	// Walk fails only if its callback does.
	_ = ast.Walk(root, func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		visit(node, entering)
		return ast.WalkContinue, nil
	})
}
