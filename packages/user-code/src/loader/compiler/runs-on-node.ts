/** Node.js can run some TypeScript by itself, and then ignores `tsconfig.json`. */
import { dirname } from 'node:path'
import { isRelative } from '../complete-specifier.ts'
import type { Project } from './projects.ts'
import type { Compilation, Source, Target } from './sources.ts'

/** Whether Node.js can run a program by itself. It completes no specifier, and by default it only erases types. */
export function runsOnNode(
  { request }: Compilation,
  sources: ReadonlyMap<string, Source>,
): boolean {
  const isExact = ([specifier, { path, isMapped }]: [string, Target]) =>
    isRelative(specifier) ? path.endsWith(specifier.replace(/.*\//, '')) : !isMapped
  return [...sources.values()].every(
    ({ isErasable, targets, declarations, project }) =>
      (isErasable || request.transformsTypes) &&
      !project.options.rewriteRelativeImportExtensions &&
      (declarations === 'none' || [...targets].every(isExact)),
  )
}

/** Whether neither `tsc` nor another tool compiles a project, so that Node.js must run its sources. */
export function hasNoCompiler(
  { ts, inputs }: Compilation,
  { tsconfig, options }: Project,
): boolean {
  if (tsconfig === undefined) return true
  const has = (tool: string) =>
    inputs.findUp(dirname(tsconfig), `node_modules/${tool}/package.json`)
  const mayRunOnNode = Boolean(options.noEmit) && options.module !== ts.ModuleKind.CommonJS
  return mayRunOnNode && !['tsx', 'ts-node', '@swc/core'].some(has)
}
