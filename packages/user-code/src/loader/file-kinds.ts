import { extname } from 'node:path'
import { compileFunction } from 'node:vm'
import type { ModuleFormat } from './build-types.ts'

export function isTypeScript(path: string): boolean {
  return /\.([cm]?ts|tsx)$/i.test(path)
}

/** Whether the file is JavaScript or TypeScript, and not JSON or a native addon, for example. */
export function isSourceCode(path: string): boolean {
  return isTypeScript(path) || /\.[cm]?js$/i.test(path)
}

export function isInstalled(path: string): boolean {
  return /[\\/]node_modules[\\/]/.test(path)
}

/** Whether this is JavaScript whose syntax decides its format. The manifest of an installed package is right. */
export function hasFormatBySyntax(path: string): boolean {
  return ['.js', ''].includes(extname(path)) && !isInstalled(path)
}

export function formatBySyntax(javaScript: string): ModuleFormat {
  try {
    const parameters = ['exports', 'require', 'module', '__filename', '__dirname']
    compileFunction(javaScript.replace(/^\ufeff/, ''), parameters)
    return 'commonjs'
  } catch {
    return 'module'
  }
}
