import type { Page } from 'playwright-core'
import { startNode, type TestNode } from '../../testing/private-network.ts'
import { eventually } from '../../testing/started.ts'

/** A node of a private network, or of regtest, which has no token. */
interface PageServer {
  readonly url: string
  readonly pageUrl?: string
}

/** The link that the owner of a node opens to see one of its pages. */
export function pageLink({ url, pageUrl = url }: PageServer, path = '/'): string {
  const link = new URL(path, url)
  for (const [name, value] of new URL(pageUrl).searchParams) link.searchParams.set(name, value)
  return link.href
}

/** The markup of a page, read without a browser. */
export async function readPage(node: PageServer, path = '/'): Promise<string> {
  return await (await fetch(pageLink(node, path))).text()
}

/** The text of a page, read without a browser. */
export async function readText(node: PageServer, path = '/'): Promise<string> {
  return (await readPage(node, path)).replace(/<[^>]*>/g, '').replace(/\s+/g, ' ')
}

/** Polls the text of the elements that match, joined by bars. */
export function textIn(page: Page, selector: string): ReturnType<typeof eventually<string>> {
  return eventually(async () =>
    (await page.locator(selector).allTextContents()).join('|').replace(/\s+/g, ' '),
  )
}

/** The node takes the same ports again. */
export async function restart(node: TestNode): Promise<TestNode> {
  await node.stop()
  return await startNode({ directory: node.directory })
}
