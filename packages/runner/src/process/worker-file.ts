import { extname } from 'node:path'

/** The file of a thread or process that lies beside a module: TypeScript in a checkout, JavaScript in a bundle. */
export function workerFile(name: string, moduleUrl: string): URL {
  return new URL(`./${name}${extname(new URL(moduleUrl).pathname)}`, moduleUrl)
}
