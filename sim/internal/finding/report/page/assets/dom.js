// All elements are created here. Strings become text nodes and never HTML, so object names cannot
// inject markup.
const SVG = 'http://www.w3.org/2000/svg';

// visible escapes characters that change the text direction or break a line, so that a name cannot
// be disguised.
const INVISIBLE = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u00ad\u061c\u200b-\u200f\u2028-\u202e\u2060-\u206f\ufeff]/g;
const visible = (text) => String(text).replace(INVISIBLE, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`);
const VISIBLE_ATTRIBUTES = new Set(['title', 'aria-label']);

function put(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes || {})) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith('on')) node.addEventListener(name.slice(2), value);
    else node.setAttribute(name, value === true ? '' : VISIBLE_ATTRIBUTES.has(name) ? visible(value) : String(value));
  }
  node.append(...children.flat(Infinity).filter((c) => c !== null && c !== undefined && c !== false).map((c) => (c instanceof Node ? c : visible(c))));
  return node;
}

const el = (name, attributes, ...children) => put(document.createElement(name), attributes, children);
const svg = (name, attributes, ...children) => put(document.createElementNS(SVG, name), attributes, children);
const byID = (id) => document.getElementById(id);

// announce sends a text to screen readers.
function announce(text) { byID('live').textContent = visible(text); }

function option(value, text, selected) { return el('option', { value, selected }, text); }

// counted returns a number with its noun: "1 step", "2 steps".
function counted(n, noun) { return `${n} ${noun}${n === 1 ? '' : 's'}`; }
