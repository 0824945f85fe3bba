import { createRequire } from 'node:module'
import { errorCodeOf } from '../recording.mjs'

const require = createRequire(import.meta.url)
const load = (name) => import(`./modules/${name}`)
const exportsOf = (name) => async () => Object.keys(await load(name))
const errorOfImport = (specifier) => () => errorCodeOf(() => import(specifier))

export const deterministic = {
  'the named exports of CommonJS that assigns to exports': exportsOf('assigned-exports.cjs'),
  'the named exports of CommonJS that exports a variable': exportsOf('hidden-exports.cjs'),
  'the named exports of CommonJS that exports another module': exportsOf('forwarded-exports.cjs'),

  async 'import and require give one instance'() {
    const { default: imported } = await load('assigned-exports.cjs')
    return imported === require('./modules/assigned-exports.cjs')
  },

  async 'two imports at once give one instance'() {
    const [one, other] = await Promise.all([load('cycle-first.mjs'), load('cycle-first.mjs')])
    return one === other
  },

  'ES modules and CommonJS run in the order of their imports': async () =>
    (await load('mixed-imports.mjs')).order,

  'a cycle of ES modules': async () => (await load('cycle-first.mjs')).seen,
  'a cycle of CommonJS modules': () => require('./modules/cycle-first.cjs'),
  'a top-level await': async () => (await load('top-level-await.mjs')).value,

  async 'an ES module that throws gives the same error again'() {
    const errorOf = () => load('throws.mjs').catch((error) => error)
    const first = await errorOf()
    return [first.message, first === (await errorOf())]
  },

  'require of a missing file': () => errorCodeOf(() => require('./modules/missing.cjs')),
  'import of a missing file': () => errorCodeOf(() => load('missing.mjs')),
  'import of a missing package': errorOfImport('a-missing-package'),
  'import of a directory': errorOfImport('./modules'),
  'a named export that Node.js does not find in CommonJS': () =>
    errorCodeOf(() => load('imports-hidden.mjs')),
}
