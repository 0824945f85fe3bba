import { extname } from 'node:path'

/**
 * The URL of a module in the same folder as the caller: TypeScript in a checkout, JavaScript once
 * built.
 */
export function siblingModule(callerUrl: string, name: string): URL {
  return new URL(`./${name}${extname(new URL(callerUrl).pathname)}`, callerUrl)
}
