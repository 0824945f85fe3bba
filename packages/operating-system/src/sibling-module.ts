import { extname } from 'node:path'

/** The file of a thread or process that lies beside a module: TypeScript in a checkout, JavaScript in a bundle. */
export function siblingModule(callerUrl: string, name: string): URL {
  return new URL(`./${name}${extname(new URL(callerUrl).pathname)}`, callerUrl)
}
