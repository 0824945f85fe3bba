/** A compiled module, which threads can share. */
export type CompiledModule = { readonly isCompiledModule: unique symbol }

/** The part of the global `WebAssembly` that we use. TypeScript declares it only for browsers. */
interface WebAssemblyApi {
  compile(bytes: Uint8Array): Promise<CompiledModule>
  readonly Module: {
    imports(module: CompiledModule): { readonly module: string; readonly name: string }[]
    exports(module: CompiledModule): { readonly name: string }[]
    customSections(module: CompiledModule, name: string): ArrayBuffer[]
  }
  readonly Instance: new (
    module: CompiledModule,
    imports: object,
  ) => { readonly exports: { readonly memory: { readonly buffer: ArrayBuffer }; _start(): void } }
}

export const webAssembly = Reflect.get(globalThis, 'WebAssembly') as WebAssemblyApi

/** The name under which a module imports WASI preview 1. */
export const wasiModuleName = 'wasi_snapshot_preview1'
