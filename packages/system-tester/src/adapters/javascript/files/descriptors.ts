import { observeOpens, textOf } from './binding.ts'

const { isAbsolute, sep } = process.getBuiltinModule('node:path')

interface Opened {
  /** It is absolute, since the program may change its working directory. */
  readonly path: string
  readonly flags: number
}

const byDescriptor = new Map<unknown, Opened>()

export function trackDescriptors(): void {
  observeOpens((fd, path, flags) => byDescriptor.set(fd, { path: rooted(textOf(path)), flags }))
}

/** How the program has last opened a file with this descriptor. */
export function openedAs(fd: unknown): Opened | undefined {
  return byDescriptor.get(fd)
}

/** Unlike `resolve`, this keeps each `..`, which may follow a link. */
export function rooted(path: string): string {
  return isAbsolute(path) ? path : process.cwd() + sep + path
}
