// The interface of this module consists of the types of the model, so its users get them too.
@_exported public import ClusterModel
