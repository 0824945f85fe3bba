// These are apart from the other cases of module loading, since the fast path gives up on them.

import { errorCodeOf } from '../recording.mjs'

const errorOfImport = (specifier) => () => errorCodeOf(() => import(specifier))

export const deterministic = {
  'a missing file': errorOfImport('./modules/missing.mjs'),
  'a missing package': errorOfImport('a-missing-package'),
  'a directory': errorOfImport('./modules'),
  'a named export that Node.js does not find in CommonJS': errorOfImport(
    './modules/imports-hidden.mjs',
  ),
}
