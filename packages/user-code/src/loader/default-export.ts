/** A module's default export. If the user has compiled the module to CommonJS, Node.js wraps it in `module.exports`. */
export function defaultExportOf({ default: exported }: { readonly default?: unknown }): unknown {
  const compiled = Object(exported)
  return compiled.__esModule ? compiled.default : exported
}
