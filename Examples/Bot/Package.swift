// swift-tools-version: 6.2
import PackageDescription

let package = Package(
    name: "bot",
    dependencies: [
        // In a package of your own, use the URL: .package(url: "https://…/hokmd", from: "0.7.0")
        .package(name: "hokmd", path: "../..")
    ],
    targets: [
        .executableTarget(
            name: "Bot",
            dependencies: [
                .product(name: "Game", package: "hokmd"),
                .product(name: "PlayerProtocol", package: "hokmd"),
            ])
    ]
)
