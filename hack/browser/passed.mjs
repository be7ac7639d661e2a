// Remembers the checks that have passed, as go test does. Most edits change no page, and the browser is the slowest part
// of page.bats. A check runs again if a page that it opened, a script of this folder or the browser has changed, or if a
// file that it saved is gone.
import { createHash } from 'node:crypto';
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { executable } from './browser.mjs';

const hashOf = (...parts) => parts.reduce((hash, part) => hash.update(part), createHash('sha256')).digest('hex');

// passedChecks returns the record of the checks of the pages in one folder. It is kept beside the files that they save.
export function passedChecks(pages, saved) {
  const here = fileURLToPath(new URL('.', import.meta.url));
  const scripts = readdirSync(here).filter((name) => /\.(mjs|json)$/.test(name)).sort().map((name) => readFileSync(join(here, name)));
  const tools = hashOf(...scripts, process.version, execFileSync(executable(), ['--version'], { stdio: ['ignore', 'pipe', 'ignore'] }));
  const inputs = (opened) => hashOf(tools, ...opened.map((name) => readFileSync(join(pages, `${name}.html`))));
  const recordOf = (check) => join(saved, `.${check}.passed`);
  return {
    has(check) {
      try {
        const record = JSON.parse(readFileSync(recordOf(check), 'utf8'));
        return record.inputs === inputs(record.opened) && record.files.every((file) => existsSync(join(saved, file)));
      } catch {
        return false; // there is no record, or a page is gone
      }
    },
    forget: (check) => rmSync(recordOf(check), { force: true }),
    add: (check, opened, files) => writeFileSync(recordOf(check), JSON.stringify({ inputs: inputs(opened), opened, files })),
  };
}
