// Starts headless Chromium with a temporary profile: the binary that $CHROMIUM names, or else the
// first on the PATH.
import { mkdtempSync, rmSync, existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { chromium } from 'playwright-core';

const names = ['chromium', 'chromium-browser', 'google-chrome'];
const folders = (process.env.PATH ?? '').split(delimiter);
const places = [process.env.CHROMIUM, ...names.flatMap((name) => folders.map((folder) => join(folder, name)))];

export function executable() {
  const found = places.find((p) => p && existsSync(p));
  if (!found) throw new Error('Chromium was not found: install the package chromium, or set $CHROMIUM to its path');
  return found;
}

// launch starts the browser. The returned close function stops it and removes its profile.
export async function launch(options = {}) {
  const profile = mkdtempSync(join(tmpdir(), 'vmreplay-browser-'));
  const context = await chromium.launchPersistentContext(profile, {
    executablePath: executable(),
    headless: true,
    args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking', '--disable-component-update', '--disable-sync',
      '--renderer-process-limit=1'], // the tabs share a process
    viewport: { width: 1440, height: 1000 },
    ...options,
  });
  return {
    context,
    close: async () => {
      await context.close();
      rmSync(profile, { recursive: true, force: true });
    },
  };
}

// ready waits until a report shows what its URL names.
export const ready = (page) => page.waitForFunction(() => document.body.dataset.ready === (location.hash || '#'));
