import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { writeSecretFile } from '@quorate/operating-system/secret-file'
import { html } from '@quorate/reports/diagram/html'

/**
 * Opens a URL in the user's browser, if possible. The caller prints the URL too, so a failure is not reported.
 * @param isSecret whether the URL has a token. Every user can read a process's arguments, so the browser then gets a
 * file that leads to the URL.
 */
export function openInBrowser(url: string, isSecret: boolean): void {
  const [program, ...words] = opener()
  if (program === undefined) return
  const target = isSecret ? redirectFileTo(url) : url
  if (target === undefined) return
  const child = spawn(program, [...words, target], { stdio: 'ignore', detached: true })
  child.on('error', () => {})
  child.unref()
}

function opener(): string[] {
  const { platform, env } = process
  if (platform === 'darwin') return ['open']
  // Unlike `start`, this accepts a URL that contains &.
  if (platform === 'win32') return ['rundll32', 'url.dll,FileProtocolHandler']
  return env.DISPLAY || env.WAYLAND_DISPLAY ? ['xdg-open'] : []
}

/** Returns the URL of a file that only this user can read, or undefined if it cannot be written. It lasts until the process exits. */
function redirectFileTo(url: string): string | undefined {
  // Ubuntu's browsers are snaps, which can read neither /tmp nor the hidden folders of the home directory.
  const parent = existsSync(join(homedir(), 'snap')) ? homedir() : tmpdir()
  const page = html`<!doctype html>
<meta charset="utf-8">
<meta http-equiv="refresh" content="0; url=${url}">
<title>Quorate lab</title>
<a href="${url}">Open the lab</a>`
  try {
    const folder = mkdtempSync(join(parent, 'quorate-open-'))
    process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
    const path = join(folder, 'lab.html')
    writeSecretFile(path, page.markup, 'wx')
    return pathToFileURL(path).href
  } catch {
    return undefined
  }
}
