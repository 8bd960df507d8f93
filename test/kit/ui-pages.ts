/** Reads and navigates the pages of the web UI. */

import type { Page } from "playwright-core";

export async function visit(page: Page, path: string, heading: string): Promise<void> {
  await page.evaluate(`location.hash = "#/${path}"`);
  await page.locator("h1", { hasText: heading }).waitFor();
}

/** Returns the rows of a table as objects whose keys are the column titles. */
export async function rowsOf(page: Page, label: string): Promise<Record<string, string>[]> {
  // One call reads the whole table, because a live page may change between two.
  const [[titles = [], ...rows] = []] = await page
    .locator(`table[aria-label^="${label}"]`)
    .evaluateAll((tables): string[][][] =>
      tables.map((table) =>
        [...table.querySelectorAll("tr")].map((row) => [...row.children].map((cell) => cell.textContent.trim())),
      ),
    );
  return rows.map((cells) => Object.fromEntries(titles.map((title, column) => [title, cells[column]!])));
}
