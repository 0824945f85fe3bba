import { plainName } from './field-names.ts'

/** The action of a function, with the names that histories use for it. */
export type Action = 'read' | 'write' | 'cas' | 'append' | 'delete'

const names: Readonly<Record<string, Action>> = {
  read: 'read',
  get: 'read',
  r: 'read',
  write: 'write',
  put: 'write',
  set: 'write',
  w: 'write',
  cas: 'cas',
  compareandset: 'cas',
  compareandswap: 'cas',
  append: 'append',
  delete: 'delete',
  del: 'delete',
  remove: 'delete',
}

/** Returns the action for a function name in any spelling, or undefined if no built-in model has it. */
export function actionNamed(f: string): Action | undefined {
  const name = plainName(f)
  return Object.hasOwn(names, name) ? names[name] : undefined
}
