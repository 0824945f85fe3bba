import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { syncDirectoryNow } from '@quorate/cluster/storage/directory-sync'
import { isPageToken, newPageToken, withToken } from '@quorate/operating-system/page-token'
import { writeAndRename } from '@quorate/operating-system/write-and-rename'
import { replacementOf } from '../storage/replace-file.ts'

const fileName = 'page-token'

/** Returns the node's page token, and makes a new one if the file is missing or damaged. The caller has the directory's lock. */
export function ensurePageToken(directory: string): string {
  const stored = readPageToken(directory)
  if (stored !== undefined) return stored
  const [path, token] = [join(directory, fileName), newPageToken()]
  writeAndRename(path, `${token}\n`, { temporary: replacementOf(path), isSecret: true })
  syncDirectoryNow(directory)
  return token
}

/**
 * The link to the page of the node that runs in a directory. A node of version 0.8 has no token.
 * @param url the node's URL, without a path
 */
export function pageUrlOf(directory: string, url: string): string {
  return withToken(`${url}/`, readPageToken(directory))
}

function readPageToken(directory: string): string | undefined {
  const path = join(directory, fileName)
  const text = existsSync(path) ? readFileSync(path, 'utf8').trim() : ''
  return isPageToken(text) ? text : undefined
}
