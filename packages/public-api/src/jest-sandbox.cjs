/**
 * Loads the library outside Jest's sandbox. Jest runs each test file in a context of `node:vm`, with its own `require`.
 * That `require` refuses ES modules, and Jest also refuses the module hooks that load a user's files.
 */
const { types } = require('node:util')
const { runInThisContext } = require('node:vm')

// "This context" is the main context, whichever context the caller is in.
const realProcess = runInThisContext('process')

exports.isInSandbox = runInThisContext('Object') !== Object

/** @param {string} path relative to this file */
exports.requireOutside = (path) => {
  const library = realProcess.getBuiltinModule('node:module').createRequire(__filename)(path)
  if (path !== './engines.js') return library
  const jobs = Object.keys(library).filter((name) => types.isAsyncFunction(library[name]))
  const wrapped = jobs.map((name) => [name, withTestEnvironment(library[name])])
  return { ...library, ...Object.fromEntries(wrapped) }
}

let runningJobs = 0
let originalEnvironment

/**
 * Jest gives each test file a copy of `process.env`, but a job and the programs that it starts read the real one. The
 * real one is restored after the last job, because Jest copies it again for the next file.
 */
function withTestEnvironment(job) {
  return async (...args) => {
    if (runningJobs++ === 0) originalEnvironment = { ...realProcess.env }
    setEnvironment(process.env)
    try {
      return await job(...args)
    } finally {
      if (--runningJobs === 0) setEnvironment(originalEnvironment)
    }
  }
}

function setEnvironment(variables) {
  for (const name of Object.keys(realProcess.env))
    if (!(name in variables)) delete realProcess.env[name]
  Object.assign(realProcess.env, variables)
}
