// Requests and answers by method and path, from the server's OpenAPI document: a route that changes breaks the build.
import type { components, paths } from './openapi';

export type Method = 'get' | 'post' | 'put' | 'delete';
/** A named shape, such as `Shape<'Pipeline'>`. */
export type Shape<Name extends keyof components['schemas']> = components['schemas'][Name];
export type PathOf<M extends Method> = {
  [P in keyof paths]: paths[P][M] extends { responses: unknown } ? P : never;
}[keyof paths];

type Json<T> = T extends { content: { 'application/json': infer Body } } ? Body : never;
type Responses<M extends Method, P extends keyof paths> = paths[P][M] extends { responses: infer R } ? R : never;
/** What a route gives, such as `Answer<'get', '/api/v1/usage'>`. */
export type Answer<M extends Method, P extends keyof paths> = Json<
  Responses<M, P>[Extract<keyof Responses<M, P>, 200 | 201 | 202>]
>;
/** What a route takes. */
export type Body<M extends Method, P extends keyof paths> = paths[P][M] extends { requestBody?: infer B }
  ? Json<NonNullable<B>>
  : never;

export type Parts<M extends Method, P extends keyof paths> = (paths[P][M] extends { parameters: infer Given }
  ? Pick<Given, Extract<keyof Given, 'path' | 'query'>>
  : never) & { body?: Body<M, P> };

export type Overview = Answer<'get', '/api/v1/overview'>;
export type PipelineOverview = Answer<'get', '/api/v1/overview/{id}'>;
export type Health = Shape<'ProgramOverview'>['health'];
