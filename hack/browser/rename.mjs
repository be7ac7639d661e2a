// Renames a scenario in the index of an HTML report, to test names that a scenario file cannot
// have.
// usage: node rename.mjs PAGE OLD NEW
import { readFileSync, writeFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';

const [file, from, to] = process.argv.slice(2);
let count = 0;
const page = readFileSync(file, 'utf8').replace(/(id="index">)([^<]*)/, (_, head, packed) => {
  const index = JSON.parse(gunzipSync(Buffer.from(packed, 'base64url')));
  for (const run of index.runs) if (run.scenario === from) { run.scenario = to; count++; }
  return head + gzipSync(JSON.stringify(index)).toString('base64url');
});
if (count !== 1) throw new Error(`${file}: expected the scenario ${from} once in the index, found it ${count} times`);
writeFileSync(file, page);
