import { spawn } from 'node:child_process'

/** Opens a URL in the user's browser. Does nothing on a machine without a display. */
export function openInBrowser(url: string): void {
  const [program, ...words] = opener()
  if (program === undefined) return
  const child = spawn(program, [...words, url], { stdio: 'ignore', detached: true })
  // The URL is printed anyway.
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
